// npm run simulator
import '../bin/quorate-simulator.mjs';
