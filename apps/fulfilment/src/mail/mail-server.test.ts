import { expect, it } from 'vitest';
import { delayAfter, isFinal } from './mail-server.ts';

const refusal = (command: string, response: string) => ({
  command,
  response,
  responseCode: Number(response.slice(0, 3)),
});

it.each([
  ['MAIL FROM', '550 no'],
  ['RCPT TO', '530 5.7.0 Must issue a STARTTLS command first'],
  ['RCPT TO', '553 5.7.1 <tickets@example.org>: Sender address rejected: not owned by user shop'],
  ['RCPT TO', '450 4.1.8 Domain not found'],
  ['RCPT TO', '554 5.7.1 <anna@example.org>: Relay access denied'],
  ['RCPT TO', '550 relay not permitted'],
  ['RCPT TO', '554 5.7.1 <host[192.0.2.1]>: Client host rejected: Access denied'],
  ['RCPT TO', '504 5.5.2 <shop>: Helo command rejected: need fully-qualified hostname'],
  ['RCPT TO', '550 SMTP AUTH is required for message submission on port 587'],
  ['DATA', '554 Message rejected: Email address is not verified'],
  ['DATA', '550 The from address does not match a verified identity'],
  ['DATA', '554 5.2.252 SendAsDenied'],
  ['DATA', '550 5.4.5 Daily user sending limit exceeded'],
  ['DATA', '550 5.4.5 Daily SMTP relay limit exceeded for user.'],
  ['DATA', '554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException'],
  ['DATA', '554 Access denied: User arn:aws:iam::1:user/shop is not authorized to perform ses:SendRawEmail'],
  ['DATA', '454 Throttling failure: Daily message quota exceeded'],
  ['DATA', '554 Message rejected: Sending paused for this account.'],
])('E10: never gives up if the response to %s is about the shop: %s', (command, response) => {
  expect(isFinal(refusal(command, response), 1000)).toBe(false);
});

it.each([
  ['RCPT TO', '550 5.1.1 <anna@example.org>: Recipient address rejected: User unknown in relay recipient table'],
  ['RCPT TO', '550 no mailbox sender@auth.example'],
  ['RCPT TO', '552 5.2.2 The email account that you tried to reach is over quota'],
  ['RCPT TO', '550 5.4.1 Recipient address rejected: Access denied'],
  ['DATA', '552 5.3.4 Message too big'],
])('E10: gives up if the response to %s is about this mail: %s', (command, response) => {
  expect(isFinal(refusal(command, response), 1)).toBe(true);
});

it.each([
  [{ code: 'EENVELOPE' }, 1, true],
  [{ code: 'ECONNECTION' }, 1000, false],
  [refusal('DATA', '500 no'), 1, true],
  [refusal('RCPT TO', '452 full'), 99, false],
  [refusal('RCPT TO', '452 full'), 100, true],
  [refusal('RCPT TO', '550 no sender.a@a.auth.example'), 1, true],
])('E10: gives up a postponed mail after a day, and none in an outage: %j, attempt %i', (error, attempts, expected) => {
  expect(isFinal(error, attempts)).toBe(expected);
});

it('E10: doubles the delay up to 15 minutes', () => {
  expect([1, 2, 50].map(delayAfter)).toEqual([2000, 4000, 900_000]);
});
