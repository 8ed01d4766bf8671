import { asyncApiOf, type AsyncApiDocument, type AsyncApiOptions } from '@litebus/bus'
import type { INestApplicationContext } from '@nestjs/common'
import { BusRuntime } from './runtime.ts'

/** `asyncApiOf` for a NestJS application. Before `init` or `listen`, the bus does not connect. */
export async function asyncApiOfApp(
  app: Pick<INestApplicationContext, 'get'>,
  options?: AsyncApiOptions,
): Promise<AsyncApiDocument> {
  return asyncApiOf(await app.get(BusRuntime).preview(), options)
}
