export { hasFailed, isFinalFailure, laterSteps } from '@litebus/core/internal'
