/** The sentences of reruns, both of whole messages and from a step. */
export const ofReruns = {
  sendsUnchosen:
    'Which follow-ups should be sent again? Name each contract{option:sends}. To withhold all, {choice:sendNothing}.',
  severalGroups:
    'The messages belong to the handler groups {groups}. Select the group that was faulty{option:group}.',
  renewsAllSteps:
    'A new messageId would give all steps of the selected workflows a new stepId. Rerun them from a step{option:fromStep}, and name each step to renew.',
  rerun: 'The handlers run again with rerunId in their context. Their earlier effects are not undone.',
  rerunMayFail:
    'If the rerun of a message fails, nothing is compensated, and its dead letter blocks its ordering key.',
  copiesWait: 'The copies will wait, because {pause}',
  newMessageId: 'The handlers see a new messageId, so a provider that goes by that id acts a second time.',
  workflowsRepeat: {
    subject: 'Workflows that repeat all their steps and waits, with the same stepId',
    text: 'A withheld child job keeps its former outcome.',
  },
  runAfterNewer: {
    subject: 'Messages that run after a newer one of their ordering key',
    text: 'If their handler overwrites data, the newer data is lost.',
  },
  sentBefore: 'Sent before: {count} of {contract}.',
  sentAgain: 'Sent before: {count} of {contract}. Will be sent again.',
  sentWithheld: 'Sent before: {count} of {contract}. Will be withheld.',
  sendsNothing: 'Nothing is sent: all messages, timer calls, signals and child jobs are withheld.',
  sendsOnly:
    'Only {contracts} will be sent, as new messages. All other messages, timer calls, signals and child jobs are withheld.',
  sendUnseen: 'No earlier {contract} of these messages is retained. Check that name, unless the fix adds it.',
  withheldBefore: 'An earlier rerun has withheld {count} of {contract}.',
  sendsSampled: 'The numbers of sent and withheld messages are those of a sample.',
  notSucceeded: {
    omits:
      'they have not succeeded. Redrive a dead letter, or rerun a workflow from a step{option:fromStep}.',
  },
  rerunBefore: { omits: 'an earlier rerun has copied them. To include them, {choice:again}.' },
  areCopies: { omits: 'they are the copies of an earlier rerun. Select their originals.' },
  notHandled: { omits: 'they were cancelled or forwarded, or are timers that fired over 7 days ago.' },
  areInternal: { omits: 'they are steps of sagas, or internal messages.' },
  waitedForSignal: {
    omits:
      'they have waited for a signal, which would now time out. Rerun them from a step{option:fromStep}.',
  },
  overtaken: {
    omits:
      'their ordering key has a newer message, whose data they could overwrite. To include them, {choice:overtaken}.',
  },
  payloadsDeleted: 'Up to {count} left out: retention or erasure has deleted their payloads.',

  childrenUnchosen:
    'Should the step {step} run new child jobs? Keep the step{option:keepSteps}, or name their contract{option:sends} to run new ones.',
  unknownKeptStep: 'No selected workflow has a step {step} to keep. Check the name{option:keepSteps}.',
  unknownRenewedStep:
    'No selected workflow has a repeated step {step} to renew. Check the name{option:renew}.',
  stepRerun: 'Workflows: {states}. Earlier steps do not run again, and no effect is undone.',
  sentSoFar: { subject: 'Sent so far, by all steps' },
  nothingSentSoFar: 'Sent so far, by all steps: nothing that is retained.',
  stepsSendNothing:
    'Steps that had finished send nothing, unless you name contracts{option:sends}. A step that has never finished sends as usual.',
  stepsSendOnly:
    'Steps that had finished send only {contracts}, as new messages. A step that has never finished sends as usual.',
  stepsWithNewId: { subject: 'Steps that run again, with a new stepId' },
  stepsWithSameId: { subject: 'Steps that run again, with the same stepId' },
  effectsWithNewId: {
    warning: 'Finished steps that can repeat an effect, with a new stepId',
    text: 'If such a step calls a provider, that sees a new request, and acts a second time: a customer is charged again, unless you refund the first charge. Try one workflow first, as in "Correct a wrong amount" of the manual.',
  },
  effectsWithSameId: {
    warning: 'Finished steps that can repeat an effect, with the same stepId',
    text: 'If such a step calls a provider that remembers this id, it corrects nothing: the provider returns its first answer, or refuses changed data, which fails the step and starts any cleanup. A provider that has forgotten or ignores the id acts a second time. So does the provider of a step that a release has renamed since, because that step gets a new id. Try one workflow first, as in "Correct a wrong amount" of the manual.',
  },
  stepsNotRenewed: {
    warning: 'Steps that keep their stepId, although others get a new one',
    text: 'A provider returns its first answer, even if a cleanup has undone that since. After a refund, the order would go on unpaid: then renew that step too{option:renew}.',
  },
  writesRepeated: {
    subject: 'Transactional steps that write a second time',
    text: 'Their earlier writes stay.',
  },
  failuresRenewed: {
    warning: 'Steps that have failed or were aborted, and get a new stepId',
    text: 'Such a step may have had its effect, for example if only the answer of a provider was lost. With a new stepId, it would have that effect a second time. Before you confirm, look up the present stepId of each step, and ask the provider whether it has booked that id.',
  },
  deletedStepsRenewed: {
    warning: 'Steps that an earlier rerun has deleted, and that get a new stepId too',
    text: 'They have not run since, so they are no longer listed. If such a step had its effect before that rerun, a new stepId would repeat the effect.',
  },
  compensations: {
    warning: 'Steps that began after a failure, and may have compensated it',
    text: 'Their effects are not undone. Unless you keep these steps{option:keepSteps}, they run again if the workflow reaches them.',
  },
  compensationsWithheld: {
    warning: 'Possible compensations whose sends would be withheld if they run again',
    text: 'The rerun withholds these contracts, which the workflows have sent before: {contracts}. If a compensation sends one of them, a second failure would not be undone. In that case, name that contract too{option:sends}.',
  },
  cancellationUndone: { warning: 'Workflows whose cancellation is undone' },
  sleepsRepeated: { subject: 'Sleeps that start again' },
  signalsDiscarded: { subject: 'Waits that start again, and discard any signal that they had received' },
  signalsKept: { subject: 'Waits that start again, and get any signal that they had received' },
  newChildren: {
    subject: 'Steps that send new child jobs',
    text: 'The new child jobs run from the start, and none of their sends is withheld.',
  },
  childrenReread: { subject: 'Steps that read the outcomes of their former child jobs again' },
  stepsStay: { subject: 'Later steps that stay as they are' },
  childrenRedriven: { subject: 'Child jobs that are redriven' },
  parentsKeepOutcome: {
    subject: 'Parents that keep the former outcome',
    text: 'After this rerun, rerun each parent from the step that started its child.',
  },
  workflowsAfterNewer: {
    subject: 'Workflows that run after a newer message of their ordering key',
    text: 'If they overwrite data, the newer data is lost.',
  },
  noStep: {
    omits:
      'they have no such step. Check its name; otherwise they have not reached it, or retention or erasure has deleted their steps.',
  },
  running: { omits: 'they are running. Pause their contract, or repeat this when they wait or have ended.' },
  cancelledByOperator: { omits: 'an operator has cancelled them. To rerun them, select their ids.' },
  cancelledWhileRunning: {
    omits: 'they were cancelled while they ran. To undo their cancellation, select their ids.',
  },
  repeated: { omits: 'an earlier rerun has repeated the step. To include them, {choice:again}.' },
  partlyRenewed: {
    omits:
      'an earlier rerun has renewed some of these steps, whose effects would repeat. Renew only the others.',
  },
  copying: { omits: 'an earlier rerun has made a copy of them, which has not succeeded. Select that copy.' },
  notRepeatable: { omits: 'they were cancelled or forwarded, or are finished copies of an earlier rerun.' },
  workflowChanged: {
    omits:
      'their workflow has changed, so a renamed step could act again. For each, first deploy a function that keeps the former path for its context.revision, or roll the release back.',
  },
  replaced: { omits: 'they are children of a selected workflow, whose rerun replaces them.' },
  resultErased: { omits: 'an erasure has removed a result of their children.' },
  keptDeadline: {
    omits:
      'a sleep that you keep ran at the same time as a step that you repeat, and could now end before that step. Keep both, or neither.',
  },
  lateSignal: {
    omits:
      'a signal came after its wait had timed out. Keep that step{option:keepSteps}, or discard the signal by renewing the step{option:renew}.',
  },
} as const
