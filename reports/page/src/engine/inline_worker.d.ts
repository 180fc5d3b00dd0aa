// Vite bundles such an import into the page's script, and starts the worker from a blob.
declare module '*?worker&inline' {
  const InlineWorker: new () => Worker;
  export default InlineWorker;
}
