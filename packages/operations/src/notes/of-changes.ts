/** The sentences of cancellations, purges, corrections and the other direct changes. */
export const ofChanges = {
  noPrincipal: 'expected the user of the storage, found none: set principal and credentials',
  unknownApplication:
    "expected the application's database user, found no running instance that reports it: start the service, or name that user{option:application}",
  applicationRole:
    "expected a database role for operators, found the application's role {principal}: connect as a separate role with the same permissions",

  idOfOtherAction:
    'This plan was already confirmed with other input, and that action may have been performed. Look at the audit, and make a new plan.',
  movedOn: {
    subject: 'Planned messages that no longer matched',
    text: 'They have moved on since the plan, or another operator has changed them. The audit names the actions of others.',
  },
  relativesMovedOn: {
    subject: 'Planned parents and child jobs that were not changed',
    text: 'They have moved on since the plan, or belong to a selected message that was not changed.',
  },

  expiredPayloads: { subject: 'Not searched, since retention or erasure has deleted the payload' },
  unreadablePayloads: {
    subject: 'Not searched, since the payload is not JSON, is nested too deeply or needs an encryption key',
  },
  inBackoff: { omits: 'only a step in its backoff has that error. To select them, {choice:stepRetry}.' },
  includesUnstarted: 'This state includes the messages that a worker has leased, but not started.',
  needsRerun: 'To run succeeded messages again, use rerun. A job that was purged cannot be replayed.',

  runNow:
    'A message still waits for the earlier messages of its ordering key, and for the limits of its group. In a workflow, this ends the backoff of a step, but does not end a sleep or other wait.',
  notForRunNow: { omits: 'this action applies only to messages whose delay or backoff has not ended yet.' },
  onlyDelayed: {
    omits: 'they are only delayed, and have not failed. To start them early, {choice:delayed}.',
  },
  noBackoff:
    'No selected message is in a backoff. Messages whose sender or handler has chosen a later time: {count}. To start them early, {choice:delayed}.',
  delaysEnd: {
    subject: 'Delayed messages that start early',
    text: 'Their sender or handler has chosen a later time.',
  },
  backoffsEnd: {
    subject: 'Backoffs that end early',
    text: 'The message or step makes its next attempt now.',
  },
  retriesBesideWait: { subject: 'Workflows that retry a step while another branch waits' },
  waitsGoOn: {
    subject: 'Workflows that go on waiting',
    text: 'Their function runs again, but their sleeps and other waits do not end.',
  },
  waitsUncounted:
    'Some workflows that only wait may be counted as delays or backoffs, because there are too many workflows to examine, or because this database role may not read steps.',

  cancel:
    'Cancelled messages are kept until they are purged, and block nothing. A worker that is running such a message may continue until its next heartbeat, but cannot complete it. A cancelled workflow refuses all signals until it is redriven.',
  notForCancel: { omits: 'this action applies only to waiting, retrying and running messages.' },
  skip: 'The later messages of the ordering key run without the skipped dead letter. If you redrive the dead letter later, it runs out of order.',
  notForSkip: { omits: 'this action applies only to dead letters that block an ordering key.' },
  purge:
    'Purged messages cannot be restored, and if one of them arrives again, it is handled as a new message. Running messages are not purged.',
  notForPurge: { omits: 'this action applies only to messages that are not running.' },

  correct:
    'A corrected dead letter does not run until you redrive it. If other handler groups have a copy of the message, those copies are not changed.',
  correctionKeepsSteps: {
    subject: 'Finished steps that stay as they are',
    text: 'Their effects, values and signals are based on the payload before the correction. Only a rerun from a step{option:fromStep} repeats them.',
  },
  correctionRepeatsSteps: {
    subject: 'Finished steps that run again',
    text: 'Each gets a new stepId, so undo their effects first.',
  },
  correctionOfHeldJob:
    'The job is held because its workflow has changed, and after a correction a renamed step could act again. First deploy a function that keeps the former path for its context.revision, or roll the release back.',
  onlySyntaxChecked:
    'Only the JSON syntax was checked. The schema of {contract} is checked before its handler runs.',
  roundedNumbers: {
    warning: 'Numbers with more digits than JavaScript keeps',
    text: 'The first is at {place}. The handler gets a rounded value. To keep all digits, write it as a string.',
  },

  timerMoves: 'The timer is due at {time:from}, and will be due at {time:to}.',
  timerFiresAtOnce: { warning: 'That time has passed, so the timer fires at once.' },

  limitsApply:
    'All instances apply the change within a few seconds, and keep it after a restart. Running handlers finish.',
  limitsUnreported:
    'No running instance reports the limits in the code of this group, so only the override is shown.',
  limitsHaveChanged:
    '{actor} has changed the limits of this group at {time:at}, after this plan was made. Make a new plan.',

  endSaga:
    'Nothing is compensated, and this cannot be undone. The timeouts of the saga instance are deleted, its jobs continue, and further messages go to the late function of their step.',
  keyIsFreed: 'The next start message with this business key creates a new saga instance.',
  unsubscribe:
    'The unfinished messages of the subscription are cancelled, and its dead letters skipped. If you deploy a release that has the handler, the group subscribes again.',

  neverRan: 'The schedule has not run yet.',
  lastTick: 'Its last run was the tick of {time:at}.',
  lastRequest: 'Its last run was requested by hand at {time:at}.',
  lastMessage: 'Its message {id} was stored at {time:at}, and its state is {state}.',
  nextTick: 'Its next tick is at {time:at}.',
  runIsRequested: { warning: 'An extra run has been requested already.' },
  tickIsDue: { warning: 'The tick of {time:at} is due, and an instance is about to handle it.' },
  tickWasCaughtUp: { warning: 'Its last tick was missed, and has been caught up already.' },
  ranRecently: { warning: 'It has run within the last 24 hours.' },
  runRepeatsEffects: {
    warning:
      'An extra run is a new message, which repeats all effects, so a customer can be charged or paid again.',
  },
  needsNoRun:
    'The schedule needs no run. An extra run is a new message, which repeats all effects, so a customer can be charged or paid again. If you intend that, {choice:again}.',
} as const
