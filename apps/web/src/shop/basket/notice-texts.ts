/** Texts of the basket's notices. */
import { hallTexts } from '../../seat-map/hall-texts.ts';

export const noticeTexts = {
  ...hallTexts,
  unreachable: "We can't reach the shop. Your seats stay selected, and we keep trying.",
  busy: 'The shop is very busy. Your seats stay selected, and we keep trying to hold them.',
  stillFree: 'still available',
  gone: 'taken',
  holdAgain: 'Hold them again',
};
