// The place in free play: the step and the view. The address holds the place behind the scenario.
import type { RunData } from '../data.ts';
import { countWhile, type Cursor } from '../stage/cursor.ts';
import { integerIn, membersOfView, membersText, viewIn } from '../stage/place.ts';
import type { ChosenView } from '../stage/views.tsx';
import type { Change } from './experiment.ts';

const SHEETS = ['Scenario', 'What helps'] as const;

export interface Outlook {
  view: ChosenView;
  lanes: boolean;
  /** Without it, only the run of an audit's finding has its curtain lifted. */
  lifted?: boolean;
  sheet?: (typeof SHEETS)[number];
  /** The label of the variant that is shown beside the run. */
  compared?: string;
}

export function stepIn(address: URLSearchParams): Pick<Change, 't' | 'row' | 'nth'> {
  return { t: integerIn(address, 't'), row: integerIn(address, 'row'), nth: integerIn(address, 'nth') };
}

export function outlookIn(address: URLSearchParams): Outlook {
  return {
    view: viewIn(address),
    lanes: address.has('lanes'),
    lifted: address.has('lifted') ? address.get('lifted') === '1' : undefined,
    sheet: SHEETS.find((one) => one === address.get('sheet')),
    compared: address.get('compare') ?? undefined,
  };
}

export function placeText({ moments }: RunData, { moment, row }: Cursor, outlook: Outlook, hasMore: boolean): string {
  const { t } = moments[moment];
  const { view, lanes, lifted, sheet, compared } = outlook;
  return membersText({
    t, row, nth: moment - countWhile(moments, (one) => one.t < t), more: hasMore, ...membersOfView(view), lanes,
    lifted: lifted === undefined ? undefined : Number(lifted), sheet, compare: compared,
  });
}
