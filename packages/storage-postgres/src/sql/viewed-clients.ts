/* Remembers which client stands behind each view that `transaction/client-views.ts` has made. */
import { processWide } from '@litebus/core/adapter'

/** The client, or the inner view, of each view. */
export const clientsOfViews: WeakMap<object, object> = processWide(
  'clientsOfViews',
  () => new WeakMap<object, object>(),
)

/**
 * The client behind any number of views, or the given object if it is no view. The storage sends its statements there, because a
 * `query` that the application has assigned to the client may use `this` as the key of a `WeakMap`.
 */
export function clientBehindViews<TClient extends object>(handle: TClient): TClient {
  const client = clientsOfViews.get(handle) as TClient | undefined
  return client === undefined ? handle : clientBehindViews(client)
}
