import '@mantine/core/styles.css';
import './theme/base.css';
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { App } from './shell/app';
import { nonce } from './theme/nonce';
import { keepFocus } from './ui/keep-focus';

// The dialog scroll lock injects a style tag and reads its CSP nonce from this global.
Object.assign(globalThis, { __webpack_nonce__: nonce });

keepFocus();

const root = document.getElementById('root');
if (root !== null) {
  createRoot(root).render(
    <StrictMode>
      <App />
    </StrictMode>,
  );
}
