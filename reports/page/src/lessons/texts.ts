// The fixed texts of the first screen and of the lesson view. No text takes a teacher's words into a sentence.
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';

export const ENGLISH = {
  product: 'Fencepost',
  homeTitle: 'Fencepost: see how Kafka replication works',
  lead: 'A simulated Kafka cluster runs in this page. Predict what it does, then watch the logs.',
  crashLeader: 'Crash the leader',
  startCourse: 'New to Kafka? Start with lesson 1.',
  breakIt: 'Break a cluster yourself',
  livePicture: 'A running cluster',
  liveHint: 'Click a broker to break it',
  liveHeadline: 'The producer writes to the leader, and the followers copy each record.',
  details: 'Details',
  pause: 'Pause',
  play: 'Play',
  course: 'A first course',
  courseLead: 'Each lesson is a slow run with a few records. You predict, see the proof, and change one thing.',
  own: 'Your lessons',
  done: '✔ done',
  begun: 'begun',
  forget: 'Forget my answers',
  forgetAbout: 'This deletes your answers to all lessons from this browser.',
  cancel: 'Cancel',
  forgetForGood: 'Yes, forget them',
  restart: 'Start again',
  firstRun: 'the first run',
  theChange: 'the change',
  deeper: 'Go deeper:',
  longer: 'Longer lessons',
  longerLead: 'These runs have more records and harder questions. At the end you can save a sheet for your teacher.',
  playground: 'The playground',
  openPlayground: 'Open the playground',
  playgroundLead: 'Crash, pause or cut off anything, change a setting or the version, and share the run as a link.',
  minutes: (count: number) => `${String(count)} min`,

  ownLesson: 'Lesson',
  lesson: (number: number) => `Lesson ${String(number)}`,
  loading: 'Running the lesson…',
  noSuchLesson: 'This page has no lesson with that name.',
  allLessons: 'All lessons',
  situation: 'The situation',
  change: 'One thing changes',
  terms: 'Terms',
  newTerms: 'New terms',
  close: 'Close',
  leave: 'Open in the playground',
  more: 'More',
  back: 'Back',
  next: 'Next',
  curtain: 'Curtain',
  steps: 'Steps',

  predict: (number: number, count: number) => `Predict · ${String(number)} of ${String(count)}`,
  yes: 'yes',
  no: 'no',
  none: 'none',
  answer: 'Answer',
  yourAnswer: 'Your answer',
  designHint: 'Go to a time, then click a broker in the picture.',
  choose: 'Choose…',
  chooseDesign: 'Choose an outage',
  check: 'Check',
  remove: (fault: string) => `Remove: ${fault}`,
  faultAt: (fault: string, time: string) => `${time}: ${fault}`,

  right: '✔ Right.',
  wrong: '✖ Not so.',
  runAnswer: 'The run’s answer',
  firstCounts: 'The score counts your first answer',
  noAnswerFits: 'none of these',
  designWorks: '✔ Your outage does it.',
  designFails: '✖ Your outage does not do it.',
  tryAgain: 'Try again',
  proceed: 'Continue',

  score: (right: number, count: number) => `${String(right)} of ${String(count)} right at the first attempt`,
  usually: 'Often said:',
  precisely: 'In fact:',
  kafka4: 'In Kafka 4:',
  noZooKeeper: 'Kafka 4 has no ZooKeeper.',
  freePlay: 'Play with this cluster',
  finished: 'You have answered every question.',
  endOfCourse: 'End of the course',
  nextLesson: 'Next lesson',
  saveSheet: 'Save the sheet',
  sheetAbout: 'The sheet holds your first answers to all lessons. A teacher reads it with “fencepost lab grade”.',
  nothingToSave: 'This browser has no answers to save.',
  yourName: 'Your name',
  yourSentence: 'What did you believe before, and what do you believe now?',
  save: 'Save',
};

export type Texts = typeof ENGLISH;

export const TextsContext = createContext<Texts>(ENGLISH);
export const useTexts = (): Texts => useContext(TextsContext);

/** The engine gives these three answers in English, whatever the language of the lesson. */
export function answerText(texts: Texts, answer: string): string {
  return answer === 'yes' || answer === 'no' || answer === 'none' ? texts[answer] : answer;
}
