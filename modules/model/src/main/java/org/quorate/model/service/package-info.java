/** What a daemon tells the service manager that started it. */
@org.jspecify.annotations.NullMarked
package org.quorate.model.service;
