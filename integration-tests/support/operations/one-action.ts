/* The operations API, confined to one action, for tests that perform it many times. */
import {
  createOperations,
  type Action,
  type ActionApproval,
  type OperationsOptions,
  type SendRequest,
} from '@litebus/operations'

type Request<Name, One = Action> = One extends { readonly action: Name } ? Omit<One, 'action'> : never

function confined<Name extends 'rerun' | 'signal'>(action: Name, options: OperationsOptions) {
  const operations = createOperations(options)
  return {
    preview: (request: Request<Name>) => operations.preview({ action, ...request } as Action),
    act: (request: Request<Name>, approval: ActionApproval) =>
      operations.act({ action, ...request } as Action, approval),
  }
}

export const rerunsOf = (options: OperationsOptions) => confined('rerun', options)
export const signalsOf = (options: OperationsOptions) => confined('signal', options)

export function sendsOf(options: OperationsOptions) {
  const operations = createOperations(options)
  return {
    preview: (request: SendRequest) => operations.preview({ action: 'send', ...request }),
    act: (request: SendRequest, approval: ActionApproval) =>
      operations.act({ action: 'send', ...request }, approval),
  }
}
