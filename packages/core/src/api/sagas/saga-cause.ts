import type { HandlerIdentity } from '../handlers/handler-context.ts'
import type { NewMessage } from '../messages/new-message.ts'
import type { Mutable } from '../../util/options/mutable.ts'
import { executionOf } from '../../execution/execution.ts'
import { withRequest } from '../messages/saga-requests.ts'

/** Passes the saga instance and the saga requests of a handled message on to a message that its handler sends. */
export function inheritSagaCause(
  message: Mutable<NewMessage>,
  from: HandlerIdentity,
  isOutbound: boolean,
): void {
  const cause = executionOf(from).sagaCause
  if (cause === undefined) return
  const { sagaInstance, sagaRequests } = cause
  if (sagaRequests !== undefined) message.sagaRequests = sagaRequests
  if (sagaInstance === undefined || message.tenantId !== from.tenantId) return
  if (isOutbound && sagaInstance.step !== undefined)
    message.sagaRequests = withRequest(
      sagaRequests,
      sagaInstance.step,
      message.id,
      message.orderingKey === sagaInstance.key ? sagaInstance : undefined,
    )
  // In the inbox, a topic is the key of a timer or a unique job, which several instances can share.
  if (!isOutbound && message.topic === undefined) message.sagaInstance = sagaInstance
}
