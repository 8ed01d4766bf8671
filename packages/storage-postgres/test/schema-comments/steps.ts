/** The comments on the table of steps. */
export const stepTables: Record<string, [table: string, columns: Record<string, string>]> = {
  inbox_step: [
    'The steps of resumable handlers. Their times are by the clock of the bus',
    {
      id: 'Id of the message',
      started_at: 'When its successful run or its wait began',
      ended_at: 'Null while it waits',
      due_at: 'The end of a sleep',
      position: 'Orders the steps by their last write. For a correction, the number of corrections',
      has_failures: 'Whether a child has ended without a result',
      kind: 'step, sleep, children or correction',
      name: 'Given by the handler; empty for a correction',
      children: 'Ids of its child jobs',
      value: 'Its value or the ends of its children, as JSON that may be encrypted',
    },
  ],
}
