export { jsonPathOf, jsonValuesAt } from '@kiwi/commands';
