// Matches English against tables of patterns, and fills in their Korean.
//
// In an English pattern, `[is|are]` is a choice, and `~` is an optional "s". `{kind}` is a word of WORDS or a phrase of
// another table, `{kind?}` may be missing, and `{kind+}` is a list. The first pattern that fits wins. No pattern may
// begin with its own kind.
// In a Korean pattern, `{}` takes the next value and `{1}` takes the second. A particle right after a value is made to
// fit that value. `*` encloses the part to stress.
import { PARTICLE, withParticle } from './particles.ts';

export type Table = Record<string, string>;

const SPELLED = 'no one two three four five six seven eight nine ten eleven twelve'.split(' ');
const NUMBER = String.raw`\d+(?:,\d{3})*(?:\.\d+)*`;
const word = (source: string) => new RegExp(`(?:${source})(?!\\w)`, 'y');

/** The kinds that no table lists. A name must look like one, or else "It crashes" would name a node. */
export const WORDS: Partial<Record<string, [RegExp, ((english: string) => string)?]>> = {
  n: [word(`${NUMBER}|${SPELLED.slice(1).join('|')}`), (n) => (SPELLED.includes(n) ? `${SPELLED.indexOf(n)}` : n)],
  span: [word(`${NUMBER} (?:s|ms|min)`), (span) => span.replace(/ s$/, '초').replace(' min', '분').replace(' ', '')],
  name: [word(String.raw`[a-z]+\d+|reader|near|far|ZooKeeper|zookeeper`), (name) => name.replace(/^zook/, 'ZooK')],
  partition: [word(String.raw`[\w.]+(?:-[a-z]\w*)*-\d+`)],
  /** Only for places where the words before it say that a name follows. */
  id: [word(String.raw`[\w-]+(?:\.[\w-]+)*`)],
  letter: [word(String.raw`[A-Z]\d*`)],
  path: [word(String.raw`/[\w/]+`)],
  code: [word('[A-Z]+(?:_[A-Z]+)+')],
  key: [word(String.raw`acks|retries|[a-z]+(?:\.[a-z]+)+`)],
  /** The options of a remedy, or its edits in words. Its card has shown both. */
  change: [/.+(?= from the very beginning)/y, (change) => (/^--[\w-]+ \S+$/.test(change) ? change : '선택한 변경')],
};

/** A token is a choice of texts or a placeholder. */
type Token = string[] | { kind: string; form: string };
interface Rule {
  tokens: Token[];
  korean: string;
}
/** The Korean of a phrase, by each place at which the phrase can end. */
type Readings = Map<number, string>;

function tokensOf(english: string): Token[] {
  return english.split(/(\{\w+[?+]?\}|\[.*?\]|~)/).filter(Boolean).map((piece) => {
    const [, kind = '', form = ''] = /^\{(\w+)([?+]?)\}$/.exec(piece) ?? [];
    if (kind) return { kind, form };
    return piece === '~' ? ['s', ''] : piece.startsWith('[') ? piece.slice(1, -1).split('|') : [piece];
  });
}

const SLOT = new RegExp(String.raw`\{(\d?)\}(${PARTICLE})?`, 'g');

function fill(korean: string, values: string[]): string {
  let next = 0;
  const filled = korean.replace(SLOT, (_, place: string, particle?: string) =>
    withParticle(values[place ? Number(place) : next++], particle ?? ''));
  // A missing value leaves a space too many.
  return filled.replace(/(?<=(?:^| )\*?) /g, '').trimEnd();
}

/** Returns a function that translates a whole text as a phrase of one kind. Tables are compiled on their first use. */
export function grammarOf(tables: Record<string, Table>): (text: string, kind: string) => string | undefined {
  const compiled = new Map<string, Rule[]>();
  const rulesOf = (kind: string) => {
    const rules = compiled.get(kind)
      ?? Object.entries(tables[kind]).map(([english, korean]) => ({ tokens: tokensOf(english), korean }));
    compiled.set(kind, rules);
    return rules;
  };
  return (text, wanted) => {
    // Each kind is read once at each place, so lists cannot make the search explode.
    const known = new Map<string, Readings>();
    const read = (kind: string, form: string, at: number): Readings => {
      const key = `${kind}${form} ${at}`;
      if (known.has(key)) return known.get(key)!;
      const found: Readings = new Map(form ? read(kind, '', at) : []);
      const add = (end: number, korean: string) => found.set(end, found.get(end) ?? korean);
      const follow = (rule: Rule, i: number, from: number, values: string[]) => {
        const token = rule.tokens.at(i);
        if (!token) add(from, fill(rule.korean, values));
        else if (Array.isArray(token)) {
          for (const one of token) if (text.startsWith(one, from)) follow(rule, i + 1, from + one.length, values);
        } else {
          for (const [end, value] of read(token.kind, token.form, from)) follow(rule, i + 1, end, [...values, value]);
        }
      };
      const [shape, inKorean] = WORDS[kind] ?? [];
      if (form === '?') add(at, '');
      else if (form === '+') {
        // The loop also visits the longer lists that it adds.
        for (const [end, head] of found) {
          for (const joint of [', and ', ', ', ' and ', '; '].filter((one) => text.startsWith(one, end))) {
            for (const [last, item] of read(kind, '', end + joint.length)) add(last, `${head}, ${item}`);
          }
        }
      } else if (shape) {
        shape.lastIndex = at;
        const english = shape.exec(text)?.[0];
        if (english) add(at + english.length, inKorean?.(english) ?? english);
      } else for (const rule of rulesOf(kind)) follow(rule, 0, at, []);
      known.set(key, found);
      return found;
    };
    return read(wanted, '', 0).get(text.length);
  };
}
