import type { HandlerIdentity } from '../handlers/handler-context.ts'
import type { MessageMetadata, NewMessage } from '../messages/new-message.ts'
import type { Mutable } from '../../util/options/mutable.ts'
import { withRequest } from '../messages/saga-requests.ts'

const slot = Symbol.for('litebus.sagaCause')

type SagaCause = { readonly [Name in 'sagaInstance' | 'sagaRequests']?: MessageMetadata[Name] | undefined }

/** Records what the sends of a handler inherit. It is kept on `sent`, which all copies of a context share. */
export function setSagaCause({ sent }: HandlerIdentity, cause: SagaCause): void {
  Object.defineProperty(sent, slot, { value: cause, configurable: true })
}

/** Passes that on to a message that the handler sends. */
export function inheritSagaCause(
  message: Mutable<NewMessage>,
  from: HandlerIdentity,
  isOutbound: boolean,
): void {
  const cause = (from.sent as { readonly [slot]?: SagaCause })[slot]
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
