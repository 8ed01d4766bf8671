/** The comments of the tables of redrives and replays. */
export const repairTables = ({
  actor,
  reason,
}: Record<'actor' | 'reason', string>): Record<string, [table: string, columns: Record<string, string>]> => ({
  redrive: [
    'Audit of redrives, with a row per dead letter and step',
    {
      id: 'Order of the entries',
      at: "Time by the writer's clock",
      redrive_id: 'The redrive',
      place: 'The dead-letter queue or store',
      letter_id: 'The dead letter within it',
      message_id: 'Its message id',
      group_id: 'Its group of similar failures',
      step: 'The step that it reached',
      outcome: 'Code of the result',
      target: 'Where it was sent; null if it was purged',
      approver: 'Who approved it',
      reason,
      is_relative: 'True if it has moved with a selected parent or child',
    },
  ],
  replay: [
    'Audit and progress of replays from the outbox',
    {
      id: 'Replay id',
      at: 'When it began',
      last_seq: 'The last examined message',
      end_seq: 'The last message to examine',
      queued: 'Messages queued again',
      blocked: 'Those that are, or wait behind, dead letters',
      deleted: 'Messages skipped for lack of a payload',
      pending: 'Queued messages that are not published yet',
      actor,
      reason,
      filter: 'What was selected',
    },
  ],
})
