import type { CommandUnknownOpts } from '@commander-js/extra-typings';
import { abortable } from '@seatlog/runtime';
import type { Context } from '../context.ts';

const NOTES = '\nOrders and tickets stay valid. Uses DATABASE_URL and REDIS_URL, else the running demo.';

export function addBuyersCommand(program: CommandUnknownOpts, context: Context): void {
  program
    .command('buyers')
    .description('erase the personal data of a buyer')
    .command('erase')
    .description('erase the name, the e-mail address and the mails of orders for good')
    .argument('<buyer>', 'an e-mail address, which selects all its orders, or the number or id of one order')
    .option('--dry-run', 'only list the orders')
    .option('--data <folder>', 'data folder of a running demo')
    .addHelpText('after', NOTES)
    .action(async (buyer, { dryRun = false, data }) => {
      const { eraseBuyer } = await import('./erase-buyer.ts');
      await abortable(eraseBuyer(context, buyer, dryRun, data), context.terminal.signal);
    });
}
