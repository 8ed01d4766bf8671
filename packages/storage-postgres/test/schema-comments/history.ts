/** The comments of the history, given those of common columns. */
export const historyTables = ({
  axis,
  group,
}: Record<'axis' | 'group', string>): Record<string, [string, Record<string, string>]> => ({
  history: [
    'Counts per minute and group, for charts',
    {
      axis,
      minute: 'Start of the minute',
      group_name: group,
      succeeded: 'Messages finished',
      dead_lettered: 'New dead letters',
      backlog: 'Sampled size of the backlog',
      oldest_age_ms: 'Sampled age of the backlog',
      timed: 'Successes with a run time',
      wait_ms: 'Sum of their waits',
      run_ms: 'Sum of their run times',
      attempts: 'Sum of their attempts',
      max_run_ms: 'Their longest run',
    },
  ],
  history_mark: [
    'How far history is complete',
    { axis, counted_until: 'End of the counted time', sampled_minute: 'The last minute with a sample' },
  ],
})
