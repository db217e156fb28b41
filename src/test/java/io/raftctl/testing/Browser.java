package io.raftctl.testing;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.openqa.selenium.By;
import org.openqa.selenium.TimeoutException;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/// A Chromium without a window, for tests of pages.
///
/// It needs `chromedriver` on the PATH, and `chromium` or the much quicker
/// `chromium-headless-shell`. Without them the test is skipped, or fails if the environment has
/// `RAFTCTL_TEST_BROWSER=required`.
public final class Browser implements AutoCloseable {
  private static final Duration DRAWING_MAX = Duration.ofSeconds(20);
  private static final Duration LOADING_MAX = Duration.ofSeconds(30);
  private static final String EMPTY_PAGE = "data:,";

  /// Held here, because the logger would be collected otherwise, and its level with it.
  private static final Logger SELENIUM = Logger.getLogger("org.openqa.selenium");

  static {
    SELENIUM.setLevel(Level.SEVERE); // It warns of each new version of the browser.
  }

  private final ChromeDriver driver;

  private Browser(ChromeDriver driver) {
    this.driver = driver;
  }

  /// Starts a browser with an empty profile.
  public static Browser start() {
    Optional<Path> chromium = onPath("chromium-headless-shell").or(() -> onPath("chromium"));
    Optional<Path> service = onPath("chromedriver");
    if (chromium.isEmpty() || service.isEmpty()) {
      String missing = "chromium and chromedriver are not on the PATH";
      if ("required".equals(System.getenv("RAFTCTL_TEST_BROWSER"))) {
        throw new AssertionError(missing);
      }
      Assumptions.abort(missing);
    }
    LoggingPreferences logs = new LoggingPreferences();
    logs.enable(LogType.BROWSER, Level.ALL);
    ChromeOptions options = new ChromeOptions();
    options.setBinary(chromium.orElseThrow().toFile());
    options.setCapability("goog:loggingPrefs", logs);
    options.addArguments(
        "--headless",
        "--disable-gpu",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        "--disable-dev-shm-usage", // Containers have little shared memory.
        "--no-first-run",
        "--window-size=1280,900");
    if (System.getProperty("user.name").equals("root")) {
      options.addArguments("--no-sandbox"); // Chromium does not start as root otherwise.
    }
    ChromeDriver driver =
        new ChromeDriver(
            new ChromeDriverService.Builder()
                .usingDriverExecutable(service.orElseThrow().toFile())
                .usingAnyFreePort()
                .build(),
            options);
    driver.manage().timeouts().pageLoadTimeout(LOADING_MAX);
    return new Browser(driver);
  }

  private static Optional<Path> onPath(String program) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .map(folder -> Path.of(folder, program))
        .filter(Files::isExecutable)
        .findFirst();
  }

  /// Opens an address, and waits until the page is loaded. Chromium sometimes loses the first
  /// request, and stays on its empty page.
  public void open(String url) {
    try {
      driver.get(url);
    } catch (TimeoutException e) {
      if (!EMPTY_PAGE.equals(driver.getCurrentUrl())) {
        throw e;
      }
      driver.get(url);
    }
  }

  /// Types keys, as characters or [org.openqa.selenium.Keys].
  public void press(CharSequence... keys) {
    driver.switchTo().activeElement().sendKeys(keys);
  }

  /// Waits until the first element that a CSS selector finds shows a text.
  public void awaitText(String selector, String part) {
    Await.until(
        selector + " shows: " + part,
        DRAWING_MAX,
        () -> {
          String text = driver.findElement(By.cssSelector(selector)).getText();
          if (!text.contains(part)) {
            throw new NoSuchElementException("it shows: " + text);
          }
          return true;
        });
  }

  /// The result of a script that runs in the page: a string, a number, a boolean, a list or a map.
  public Object run(String script, Object... arguments) {
    return driver.executeScript(script, arguments);
  }

  /// The warnings and errors on the console since the last call.
  public List<String> consoleWarnings() {
    return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
        .filter(entry -> entry.getLevel().intValue() >= Level.WARNING.intValue())
        .map(LogEntry::getMessage)
        .toList();
  }

  /// For actions that this class lacks.
  public ChromeDriver driver() {
    return driver;
  }

  @Override
  public void close() {
    // Debian starts the headless shell from a script, and the driver ends only that script.
    long first = ((Number) driver.getCapabilities().getCapability("goog:processID")).longValue();
    List<ProcessHandle> others =
        ProcessHandle.of(first).stream().flatMap(ProcessHandle::descendants).toList();
    driver.quit();
    others.forEach(ProcessHandle::destroyForcibly);
  }
}
