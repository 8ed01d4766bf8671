import type { Migration } from '../migration.ts'

/** The upgrade to version 6. */
export const version6: Migration = {
  version: 6,
  marker: ['trigger', 'sleeper.inbox_set_sought'],
  name: 'functions that run as their owner are not public',
  isAdditive: true,
  functions: '(inbox|outbox)_set_sought',
}
