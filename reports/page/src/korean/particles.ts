// Korean particles change with the last sound of the word before them.

/** Each particle after a consonant, and after a vowel. */
const PAIRS = [['이', '가'], ['은', '는'], ['을', '를'], ['과', '와'], ['으로', '로']];

export const PARTICLE = `(?:${PAIRS.flat().join('|')})(?![가-힣])`;

/** A digit after a letter is read in English, as the lessons do (b3가), and any other number in Korean (3이). */
function lastSound(word: string): 'vowel' | 'ㄹ' | 'consonant' {
  const syllable = word.charCodeAt(word.length - 1) - '가'.charCodeAt(0);
  if (syllable >= 0) return syllable % 28 === 0 ? 'vowel' : syllable % 28 === 8 ? 'ㄹ' : 'consonant';
  if (/[a-z]\d$/i.test(word)) return /[179]$/.test(word) ? 'consonant' : 'vowel';
  if (/[178LRl]$/.test(word)) return 'ㄹ';
  return /[036MNmng]$/.test(word) ? 'consonant' : 'vowel';
}

/** Appends the form of a particle that fits a word. A remark in parentheses is not read. */
export function withParticle(word: string, particle: string): string {
  const pair = PAIRS.find((one) => one.includes(particle));
  if (!pair) return word;
  const sound = lastSound(word.replace(/ ?\([^()]*\)$|[”*]+$/, ''));
  return word + pair[sound === 'vowel' || (sound === 'ㄹ' && pair[1] === '로') ? 1 : 0];
}
