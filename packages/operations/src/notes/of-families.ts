/** The sentences about workflows, their parents and their child jobs, and those of redrives. */
export const ofFamilies = {
  stepsDenied: 'Parents and child jobs are not listed, since this database role may not read steps.',
  familiesCutOff: 'Only the first {count} parents and children were examined.',
  workflowsCleanUp: {
    subject: 'Workflows that clean up',
    text: 'Their cancellation is stored, also for their child jobs without mustFinish, and no redrive undoes it. Their functions run again to clean up, and decide how each workflow ends. Only steps with mustFinish can still begin.',
  },
  cleanupIsOptional: 'To skip the cleanup and cancel them at once, {choice:noCleanup}.',
  stepsBeforeCleanup: { subject: 'Their finished steps' },
  stepsMayContinue: {
    warning: 'Unfinished steps that can still have an effect',
    text: 'A step with mustFinish continues, with all its retries. Any other step is aborted, but its running attempt can still succeed. If the workflow then returns, its outcome is "succeeded after cancel".',
  },
  signalsMayContinue: {
    warning: 'Unread signals that can still have an effect',
    text: 'A workflow still receives a signal that was sent before its cancellation. If its next step has mustFinish, that step then runs.',
  },
  finishedWithoutCleanup: {
    subject: 'Finished steps of jobs that run no cleanup',
    text: 'Their effects stay: no catch or finally runs.',
  },
  unfinishedWithoutCleanup: {
    warning: 'Unfinished steps of jobs that run no cleanup',
    text: 'They get no further attempt. But an attempt that is running, or whose answer was lost, may have its effect, and nothing undoes that.',
  },
  finishedStepsLost: {
    warning: 'Finished steps that nothing will undo',
    text: 'Their effects stay, and no catch or finally runs.',
  },
  unfinishedStepsLost: { warning: 'Unfinished steps that may have had an effect, which nothing will undo' },
  childrenCancelled: {
    subject: 'Child jobs that are cancelled too',
    text: 'A redrive of their parent redrives them too.',
  },
  childrenEnded: { subject: 'Child jobs that are cancelled for good' },
  childrenStayDead: { subject: 'Child jobs that have failed, and stay dead letters' },
  parentsKeepWaiting: {
    subject: 'Parents that keep waiting',
    text: 'Each parent waits until you redrive or purge its child, or until the timeoutMs of the child has passed.',
  },
  parentsAreResumable: {
    subject: 'Parents with a resumable handler',
    text: 'Each parent continues with the outcome "cancelled", and may compensate the child. To restart a child, cancel and redrive its parent instead.',
  },
  parentsLoseChild: {
    subject: 'Parents that continue without the result of a child',
    text: 'They may compensate it.',
  },
  unfinishedWorkflows:
    'The selection has unfinished workflows ({count}), whose steps nothing would undo. Cancel them first, and purge them when they have ended.',
  noOnCancel:
    "A selected job of {contract} has begun, and its workflow has no onCancel. Set onCancel: 'throw' to run its catch and finally blocks, with mustFinish: true on each step of the cleanup, or onCancel: 'stop' if it needs no cleanup. To cancel it now without any cleanup, {choice:noCleanup}.",

  erasedWithoutCleanup: {
    subject: 'Unfinished workflows that end without their cleanup',
    text: 'No catch or finally runs.',
  },
  notErased: {
    subject: 'Unfinished workflows that are not erased',
    text: 'Cancel them first, and erase again after their cleanup.',
  },
  erasedDeadLetters: {
    subject: 'Workflows that are dead letters, and cannot be repaired after their erasure',
    text: 'First complete or undo their work, for example by a refund.',
  },
  parentsKeepErasedResult: {
    subject: 'Unfinished parents that keep the result of an erased child',
    text: 'Erase again when they have finished. To end them earlier, cancel them, so that they can clean up.',
  },

  redrive:
    'Each cause is redriven in stages, which begin with a few messages. If a message fails again, the rest of its cause stays.',
  notDeadLetters: { omits: 'this action applies only to dead letters and cancelled messages.' },
  cancelledForGood: {
    omits:
      'the application or their own cleanup has ended them for good, so they cannot be redriven. Send new jobs instead.',
  },
  destinations: 'They go to: {names}.',
  redriveStopped: {
    subject: 'Planned dead letters that have stayed',
    text: 'The redrive of their cause has stopped, or could not move them.',
  },
  relativesStayDead: {
    subject: 'Planned parents and child jobs that are still dead letters',
    text: 'A parent returns only with the last of its failed children, and a child only with its parent. Redrive the rest of their family.',
  },
  skipped: {
    omits:
      'an operator has skipped them, so their work may have been done by hand. To redrive one, select it by its id.',
  },
  redrivenOften: {
    omits: 'they have been redriven too often. Fix the cause, and then {choice:moreRedrives}.',
  },
  failedAgain: { omits: 'they have failed again during this redrive. Start a new one for them.' },
  beyondLimit: {
    warning:
      'The selection has more dead letters than the {limit} that one redrive reads. Redrive the rest afterwards.',
  },
  overtakes: {
    warning: 'Dead letters that overtake an earlier one of their ordering key',
    text: 'This plan leaves the earlier ones out. To keep the order, include them.',
  },
  willWait: 'The redriven messages will wait, because {pause}',
  relativesRefuse: {
    omits: 'their parents have gone on as well. To redrive only the children, {choice:alone}.',
  },
  parentGaveResult: {
    omits:
      'its parent {parent} has given its result to {above}, which may have compensated the failure. Rerun the parent from the step {step}. To redrive only the child, {choice:alone}.',
  },
  parentIsCancelled: {
    omits:
      'its parent {parent} is cancelled for good. Send a new job. To redrive only the child, {choice:alone}.',
  },
  parentWentOn: {
    omits:
      'its parent {parent} has run further steps after the failure, and may have compensated it. Steps since then: {later}. Rerun the parent from the step {step}. To redrive only the child, {choice:alone}.',
  },
  cancelledRunAgain: {
    warning: 'Cancelled messages that run again',
    text: 'They continue as if they had never been cancelled.',
  },
  failedAfterCancel: {
    warning: 'Workflows that have failed after their cancellation',
    text: 'They stay cancelled, but a failed step with mustFinish, such as a charge, can still have its effect.',
  },
  relativesRedriven: {
    subject: 'Parents and child jobs that are redriven too',
    text: 'To leave them as they are, {choice:alone}.',
  },
  parentsContinue: { subject: 'Parents that continue with the new outcome' },
  parentsStayDead: { subject: 'Parents that stay dead letters', text: 'Redrive them to continue.' },
  parentsWentOn: {
    subject: 'Parents that have gone on without their child',
    text: 'They may have compensated it.',
  },
  stepsRetried: { subject: 'Failed steps that get new attempts' },
  stepsStayFailed: {
    subject: 'Failed steps that stay failed',
    text: 'A later step may have undone an earlier one, so choose the step from which to rerun such a workflow{option:fromStep}, as "Redrive a failed workflow" of the manual explains.',
  },
  stepsAfterFailures: { subject: 'Steps that began after those failures, and may have compensated them' },
  resumableStepsAfterFailure: {
    subject: 'Steps of resumable handlers that began after a failure',
    text: 'The failed step can run again even if these later steps have compensated it.',
  },
  workflowsFailAgain: {
    subject: 'Workflows that will fail again, unless a new release catches their failure',
    text: 'Their failures can stop the redrive, so first rerun these workflows from a step.',
  },
  overtakenCopies: {
    subject: 'Copies of a rerun that would run after a newer message of their ordering key',
    text: 'If their handler overwrites data, purge them, and rerun the whole key, including the messages that were rerun before.',
  },
} as const
