/** The sentences of signals, new jobs and replays. */
export const ofSends = {
  stepsReceive: {
    subject: 'Steps that receive {signal}',
    text: 'Their workflows continue. This cannot be undone.',
  },
  deadLettersKeep: {
    subject: 'Dead letters that keep {signal} for a redrive',
    text: 'This cannot be undone.',
  },
  notWaiting: { omits: 'they do not wait for {signal}.' },
  deadLettersWait: {
    omits: 'they are dead letters. To let them keep the signal for their redrive, {choice:keepIfFailed}.',
  },
  refuseSignals: { omits: 'they are cancelled, and refuse all signals until they are redriven.' },
  tooManySignals: { omits: 'they have too many signals.' },
  signalUnchecked:
    'Only the JSON syntax was checked. If the payload or version does not fit {signal}, the workflow cannot continue.',

  groupsReceive: 'Handler groups that get {contract} in version {version}: {groups}.',
  jobKeys: 'It has {keys}.',
  paddedKey: {
    warning:
      'The {name} {value} begins or ends with white space, so it is another {name} than the same text without.',
  },
  storedInPartition: 'It is stored in partition {partition}.',
  storedEncrypted: 'Its payload is stored encrypted.',
  jobWaits: 'It will wait, because {pause}',
  mayRepeat: {
    warning:
      'If the same work was sent before, its effects are repeated, so a customer can be charged again.',
  },
  mayRepeatWithoutKey: {
    warning:
      'If the same work was sent before without this idempotency key, its effects are repeated, so a customer can be charged again.',
  },
  existsWithSame: 'The job {id} exists already with this key, and has the same payload.',
  existsWithOther: 'The job {id} exists already with this key, and its payload differs.',
  existsWithUnknown: {
    warning:
      'The job {id} exists already with this key. Its payload is deleted or cannot be read, so it may differ from yours, which is discarded. To run your payload as a second job, use a new idempotency key.',
  },
  keyConflict:
    'expected a new job or an exact repeat, found another job with its idempotency key or id: use a new one',
  keyOfWaitingJob:
    'expected a new idempotency key, found that of the job {id}, which has another payload: use a new key, or correct the payload of that job',
  keyOfStartedJob:
    'expected a new idempotency key, found that of the job {id}, which has another payload: use a new key, since that job has run or is running',
  sendUnaudited: { warning: 'The job is stored, but its entry in the audit counts no message.' },

  replayHasGrown:
    'The selection now has {count} messages, and its plan had {limit}, because a transaction has committed since. Make a new plan.',
  replayUnfinished: 'The replay {id} has not finished. Resume it.',
  replayBlocked: {
    subject: 'Replayed messages that dead letters block',
    text: 'They continue after a redrive.',
  },
  noReceiver:
    'Who should get the replay? Name a service{option:to} or a handler group{option:group}. For every subscriber, whose newer handlers and sagas then handle the events as new, {choice:toAll}.',
  misspeltReceiver:
    'The service {to} is not known, and resembles {meant}. Correct the name. If that service exists too, {choice:asTyped}.',
} as const
