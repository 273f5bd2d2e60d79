// French for the API's messages, one file for each area. `told` in ../words.ts describes the patterns.
import placement from './placement.json';

export default {
  ...placement,
};
