import { formatNumber, formatTime } from '../../page/formats.ts';
import type { waitMinutes } from './progress.ts';

const unknown = 'Not known right now';
const join = 'Join the queue';
const joinAgain = 'Join the queue again';

export const waitingTexts = {
  views: {
    invited: {
      title: 'There is a queue',
      lead: 'Many people want seats for this event. Take a place to get your turn.',
      action: join,
    },
    joining: { title: 'One moment, please', lead: "We're finding your place in the queue." },
    'in-draw': {
      title: "You're in the draw",
      lead: 'When the sale starts, everyone who is already here gets a random place in the queue. It makes no difference who came first.',
    },
    'after-draw': {
      title: "You're in the queue",
      lead: 'Your place is right behind the people in the draw. You arrived after it had closed, or it already has the maximum number of places from your network.',
    },
    waiting: {
      title: "You're in the queue",
      lead: "You don't need to do anything. The seat map opens here when it's your turn.",
    },
    admitted: { title: "It's your turn", lead: 'The seat map opens in a moment.' },
    'sold-out': {
      title: 'Sold out',
      lead: "We're sorry: all seats have been sold. You don't need to wait any longer. If you stay, you keep your place for tickets that are returned in the next few minutes.",
    },
    used: {
      title: "You've placed your order",
      lead: 'A place in the queue is for one order. To buy more seats, please join the queue again.',
      action: joinAgain,
    },
    expired: {
      title: 'Your turn has ended',
      lead: 'We kept it for 10 minutes, and no seats are held for you. You can join again at the end of the queue.',
      action: joinAgain,
    },
    'no-cookies': {
      title: 'Please allow cookies',
      lead: 'The shop needs one cookie to keep your place and your seats, and this browser blocks it. Allow cookies for this site, then try again.',
      action: 'Try again',
    },
    'not-found': { title: "This page doesn't exist", lead: "This event doesn't exist, or it is no longer on sale." },
  },

  ahead: 'People ahead of you',
  tabTitle: (ahead: number) => `${formatNumber(ahead)} ahead of you`,
  minutes: (range: ReturnType<typeof waitMinutes>) => {
    if (range === null) return unknown;
    if (range.high === 1) return 'Under a minute';
    return range.low === 0 ? `Up to ${range.high} minutes` : `${range.low} to ${formatNumber(range.high)} minutes`;
  },
  unknown,
  startsIn: 'The sale starts in',
  drawing: 'Your place appears in a few seconds',
  updated: (at: number) => `Updated at ${formatTime(at)}`,

  paused: 'The queue has paused while the shop catches up. You keep your place.',
  lastSeats: 'The people ahead of you are choosing from the last seats. The queue moves on if they leave some.',
  mayNotLast: 'There may not be enough seats for everyone ahead of you. If the event sells out, you will see it here.',
  interrupted: (isBusy: boolean, hasPlace: boolean) =>
    `${isBusy ? 'The shop is very busy' : "We can't reach the shop"} right now. ${hasPlace ? 'Your place is safe' : 'If you have a place, it is safe'}, and we keep trying.`,
  noPicture: "The hall can't be shown at the moment. That does not affect your place.",

  from: 'from ',
  hasQueue: 'High demand',
  join,
  chooseSeats: 'Choose seats',
};
