import type { Command } from 'commander'
import { withBrokerOptions } from '../broker-options.ts'
import { seconds } from '../option-parsers.ts'
import type { Settings, WithSettings } from '../settings.ts'
import type { Terminal } from '../terminal.ts'
import type { VerifyOptions } from './verify.ts'

/** Adds `litebus verify`. */
export function addVerifyCommand(program: Command, terminal: Terminal, act: WithSettings): void {
  withBrokerOptions(program.command('verify'))
    .description('test a broker with two temporary services')
    .option('--prefix <text>', 'beginning of the names that it creates', 'litebus-verify')
    .addOption(seconds('--timeout <seconds>', 'how long each check may take').default(60))
    .option('--dry-run', 'only list what it would create')
    .action(({ prefix, timeout, dryRun = false, ...options }: Settings & Omit<VerifyOptions, 'json'>) =>
      act(options, async (settings, json) => {
        // No other command needs the bus.
        const { verify } = await import('./verify.ts')
        return verify(settings, terminal, { prefix, timeout, dryRun, json })
      }),
    )
}
