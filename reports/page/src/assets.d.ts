// Vite turns such an import into a data URL.
declare module '*?inline' {
  const url: string;
  export default url;
}
