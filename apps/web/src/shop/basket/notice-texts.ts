/** Texts of the basket's notices. */
import { hallTexts } from '../../seat-map/hall-texts.ts';

export const noticeTexts = {
  ...hallTexts,
  unreachable: "We can't reach the shop. Your seats stay selected, and we keep trying.",
  busy: 'The shop is very busy, or has a fault. Your seats stay selected, and we keep trying to hold them.',
  removed: 'These seats are no longer in your basket.',
  ifPaid: 'If you have paid for them, you find them under My tickets.',
  stillFree: 'still available',
  gone: 'taken',
  checking: 'checking …',
  holdAgain: 'Hold them again',
  replaced: (places: string) => `These seats replace ${places}.`,
  takeBack: 'Undo',
  withdrawn: (places: string) => `No longer for sale, and removed from your basket: ${places || 'one of your seats'}.`,
};
