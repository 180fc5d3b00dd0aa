import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import type { EmbeddedScenario } from '../engine/requests.ts';
import { STARTER } from './starter.ts';

export function Library({ library, onLeave }: { library: EmbeddedScenario[]; onLeave: () => void }): JSX.Element {
  const [search, setSearch] = useState('');
  const words = search.toLowerCase().split(/\s+/);
  const found = library.filter((one) => words.every((word) => `${one.name} ${one.title}`.toLowerCase().includes(word)));
  return (
    <div class="choices library"
      onClick={(event) => event.target instanceof Element && event.target.closest('a') && onLeave()}>
      <input type="search" aria-label="Search the library" placeholder="Search the library" value={search}
        onInput={(event) => setSearch(event.currentTarget.value)} />
      {!search && <a class="item" href="#new"><b>{STARTER.title}</b> <span>a healthy cluster without faults</span></a>}
      {found.map(({ name, title }) => (
        <a class="item" key={name} href={`#library=${name}`}><b>{title}</b> <span>{name}</span></a>
      ))}
      {found.length === 0 && <p>No scenario has these words.</p>}
    </div>
  );
}
