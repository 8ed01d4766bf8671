import type { Command } from 'commander'

/** The arguments of an example for each command that changes something. */
const examples: Readonly<Record<string, string>> = {
  'run-now': "--contract checkout --why step-retry --all --reason 'the provider is back'",
  cancel: "--contract checkout --tenant acme --all --reason 'import loop'",
  skip: "--key order-123 --reason 'shipped by hand'",
  rerun: "--contract checkout --state dead-letter --from-step charge --all --reason 'the provider is back'",
  purge: "--state cancelled --tenant acme --all --reason 'import loop'",
  erase: "--key customer-42 --follow-ups --reason 'erasure request'",
  correct: "MESSAGE_ID --file order.json --redrive --reason 'city added'",
  signal: "MESSAGE_ID --signal paid --file paid.json --contracts contracts.mjs --reason 'lost webhook'",
  send: "quote --file quote.json --idempotency-key ticket-481 --reason 'lost request' --wait",
  'move-timer': "order-123 --to 2h --reason 'wrong year'",
  'cancel-timer': "order-123 --reason 'order withdrawn'",
  'end-saga': "order-123 --saga order --reason 'settled by hand'",
  'run-schedule': "daily-report --reason 'missed last night'",
  unsubscribe: "remind --handler-group default --reason 'handler removed'",
  acknowledge: "--all --reason 'messages replayed'",
  pause: "--contract checkout --publishing continue --reason 'the provider is down'",
  resume: '--contract checkout',
  'set-limits': "mail --rate 100/1m --reason 'the provider throttles'",
  'reset-limits': "mail --reason 'quota raised'",
  redrive: "--contract ship --from 1h --all --reason 'the carrier is back'",
  migrate: '--service billing',
  replay: "--to billing --from 2h --reason 'billing has lost its queue'",
  'dead-letters redrive': "--contract ship --error timeout --all --reason 'the carrier is back'",
  'dead-letters purge': "--contract ship --before 30d --all --reason 'settled by hand'",
  'partitions split': "eu eu2 --storage storage.mjs --reason 'eu is full'",
  'partitions forget': "eu acme --storage storage.mjs --reason 'acme moves to us'",
  'partitions remove': "eu2 --storage storage.mjs --reason 'no tenants left'",
  'transport purge': "QUEUE --reason 'test messages'",
  'transport remove': "QUEUE --reason 'service retired'",
  'transport migrate': '--sql',
}

/** Ends the help of each such command with its example. */
export function addExamples(parent: Command, path: readonly string[] = []): void {
  for (const command of parent.commands) {
    const names = [...path, command.name()]
    const example = examples[names.join(' ')]
    if (example !== undefined)
      command.addHelpText('after', `\nExample:\n  litebus ${names.join(' ')} ${example}`)
    addExamples(command, names)
  }
}
