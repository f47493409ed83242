import { formatNumber, formatTime } from '../../page/formats.ts';
import { formatCountdown } from '../basket/countdown.ts';
import type { Prospect } from './prospect.ts';

const join = 'Join the queue';
const joinAgain = 'Join the queue again';
const inQueue = "You're in the queue";

/** These replace the texts of the view `waiting`, which promise a turn. */
const doubts: Partial<Record<Prospect['type'], { readonly title: string; readonly lead: string }>> = {
  unknown: { title: inQueue, lead: "We can't estimate your wait right now. This page updates on its own." },
  uncertain: {
    title: inQueue,
    lead: 'The seats may run out before your turn. If some are left, the seat map opens here.',
  },
  'in-baskets': {
    title: inQueue,
    lead: "The last seats are in other people's baskets, or are being chosen. Some may come back, and the queue then moves on.",
  },
  unlikely: {
    title: 'A ticket is unlikely',
    lead: "We're sorry: the people ahead of you will probably buy all remaining seats. If you stay, you keep your place in the queue.",
  },
};

export const waitingTexts = {
  doubts,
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
      title: inQueue,
      lead: 'Your place is right behind the people in the draw. You arrived after it had closed, or it already has the maximum number of places from your network.',
    },
    waiting: {
      title: inQueue,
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
  wait: (minMs: number, maxMs: number): string => {
    const low = Math.floor(minMs / 60_000);
    const high = Math.ceil(maxMs / 60_000);
    if (high <= 1) return 'Under a minute';
    if (low >= 60) return 'More than an hour';
    if (high > 120) return `Up to ${Math.ceil(high / 60)} hours`;
    return low <= 0 ? `Up to ${high} minutes` : `${low} to ${high} minutes`;
  },
  unknown: 'Not known right now',
  startsIn: 'The sale starts in',
  countdown: (seconds: number): string =>
    seconds < 3600 ? formatCountdown(seconds) : `${Math.floor(seconds / 3600)} h ${Math.floor(seconds / 60) % 60} min`,
  drawing: 'Your place appears in a few seconds',
  updated: (at: number) => `Updated at ${formatTime(at)}`,

  moved: 'The start of the sale has changed. You take part in the new start, and need not do anything.',
  paused: 'The queue has paused. You keep your place.',
  interrupted: (isBusy: boolean, hasPlace: boolean) =>
    `${isBusy ? 'The shop is very busy' : "We can't reach the shop"} right now. ${hasPlace ? 'Your place is safe' : 'If you have a place, it is safe'}, and we keep trying.`,
  noPicture: "The hall can't be shown at the moment. That does not affect your place.",

  from: 'from ',
  hasQueue: 'High demand',
  join,
  chooseSeats: 'Choose seats',
  details: 'Details',
};
