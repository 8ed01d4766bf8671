/* `@litebus/bus/testing` */
export {
  createTestBus,
  type TestBus,
  type TestBusOptions,
  type TestDeadLetter,
  type TestMessage,
} from './testing/test-bus.ts'
export { handlerErrors, type TestHandlerError } from './testing/handler-errors.ts'
export type {
  Backlog,
  Bus,
  BusOptions,
  BusStopReport,
  BusStorage,
  GroupOptions,
  LiteBus,
  OutgoingMessage,
  Schedule,
  SendMiddleware,
  WorkerOptions,
} from './index.ts'
