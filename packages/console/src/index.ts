export { createConsole } from './console.ts'
export { serveConsole, type ConsoleServer, type ServeOptions } from './serve.ts'
export type {
  Access,
  ConsoleOptions,
  ConsoleService,
  DataPermission,
  LinkedMessage,
  MessageLink,
  NodeRequest,
  NodeResponse,
  OperationsConsole,
  Permission,
} from './types.ts'
