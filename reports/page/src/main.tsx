// One script serves three pages: `report` and `compare` embed their data, and the playground embeds the engine.
import { render, type VNode } from 'preact';
import './page.css';
import { ComparisonPage } from './charts/comparison.tsx';
import type { Comparison } from './charts/overview.ts';
import type { RunData } from './data.ts';
import { Engine, readEmbedded } from './engine/client.ts';
import { loadFont } from './font.ts';
import { Routes } from './playground/routes.tsx';
import { Report } from './report/report.tsx';
import { ignoreStrayTaps } from './stage/double_tap.ts';

function application(): VNode {
  const embedded = readEmbedded();
  if (embedded) return <Routes engine={new Engine(embedded.module)} embedded={embedded} />;
  const comparison = document.getElementById('comparison')?.textContent;
  if (comparison) return <ComparisonPage comparison={JSON.parse(comparison) as Comparison} />;
  const data = JSON.parse(document.getElementById('run')?.textContent ?? '') as RunData;
  return <Report data={data} hasCurtain={document.querySelector('#page[data-curtain]') !== null} />;
}

const place = document.getElementById('page');
if (place) {
  const root = application();
  loadFont();
  ignoreStrayTaps();
  // The data and the story for readers without scripts would give away what the curtain hides.
  document.querySelector('#run, #playground')?.remove();
  place.textContent = '';
  render(root, place);
}
