/** The notes of a plan that begin with a count, for one and for several. */
const counted = {
  cancelled: [
    'cancelled message is left out: to redrive it, select its id or its cause',
    'cancelled messages are left out: to redrive them, select their ids or their cause',
  ],
  skipped: [
    'dead letter that an operator has skipped is left out, since its work may have been done by hand: to redrive it, select its id',
    'dead letters that an operator has skipped are left out, since their work may have been done by hand: to redrive them, select their ids',
  ],
  typedHeaders: [
    'letter has headers that are numbers, tables or bytes, which its copy carries as text: check that its receiver accepts that',
    'letters have headers that are numbers, tables or bytes, which their copies carry as text: check that their receiver accepts that',
  ],
  overtaking: [
    'dead letter would overtake earlier ones of its ordering key that this plan leaves out: include those to keep the order',
    'dead letters would overtake earlier ones of their ordering key that this plan leaves out: include those to keep the order',
  ],
  nearRetention: [
    'letter is near the retention of its queue or topic and may be deleted first: redrive it now, or raise MessageRetentionPeriod (SQS) or retention.ms (Kafka)',
    'letters are near the retention of their queue or topic and may be deleted first: redrive them now, or raise MessageRetentionPeriod (SQS) or retention.ms (Kafka)',
  ],
  missing: [
    'dead letter that this redrive had started is missing: it was moved, or will reappear when the visibility timeout or lock of the interrupted process expires',
    'dead letters that this redrive had started are missing: they were moved, or will reappear when the visibility timeout or lock of the interrupted process expires',
  ],
} as const

/** A note with its count; undefined if that is 0. */
export function countedNote(name: keyof typeof counted, count: number): string | undefined {
  return count === 0 ? undefined : `${String(count)} ${counted[name][count === 1 ? 0 : 1]}`
}
