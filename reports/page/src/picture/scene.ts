// What the picture draws at each moment, as reports/scene writes it.
export type Scene = unknown;
