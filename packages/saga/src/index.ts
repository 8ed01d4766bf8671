export { defineSaga } from './define-saga.ts'
export { readSaga, type SagaInstance } from './read-saga.ts'
export type {
  JobEnd,
  LateContext,
  NextState,
  Saga,
  SagaContext,
  SagaOptions,
  SagaStep,
  SagaSteps,
  StepHandlers,
} from './types.ts'
