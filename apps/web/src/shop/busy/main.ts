import '../../theme/layers.css';
import { retryNavigation } from '../../page/reload.ts';

void retryNavigation();
