import DefaultTheme from 'vitepress/theme';
import Diagram from './Diagram.vue';
import Landing from './Landing.vue';
import PlaygroundPage from './PlaygroundPage.vue';
import './style.css';

export default {
  extends: DefaultTheme,
  enhanceApp({ app }) {
    app.component('Diagram', Diagram).component('Landing', Landing).component('PlaygroundPage', PlaygroundPage);
  },
};
