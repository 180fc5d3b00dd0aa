// One script serves two pages: `report` embeds the data of a run, and the playground embeds the engine.
import { render } from 'preact';
import './page.css';
import type { RunData } from './data.ts';
import { loadFont } from './font.ts';
import { Report } from './report/report.tsx';

const place = document.getElementById('page');
const embedded = document.getElementById('run');
if (place && embedded) {
  loadFont();
  const data = JSON.parse(embedded.textContent) as RunData;
  // The data and the story for readers without scripts would give away what the curtain hides.
  embedded.remove();
  place.textContent = '';
  render(<Report data={data} />, place);
}
